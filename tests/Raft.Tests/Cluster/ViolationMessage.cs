using System.Runtime.CompilerServices;

namespace Keelson.Raft.Tests.Cluster;

/// <summary>
/// The message of a check, which is formatted only if the check fails. Checks run after each of millions of events.
/// </summary>
[InterpolatedStringHandler]
internal ref struct ViolationMessage
{
    private DefaultInterpolatedStringHandler _text;

    public ViolationMessage(int literalLength, int formattedCount, bool holds, out bool isNeeded)
    {
        isNeeded = !holds;
        _text = isNeeded ? new DefaultInterpolatedStringHandler(literalLength, formattedCount) : default;
    }

    /// <summary>Fails the test unless <paramref name="holds"/>.</summary>
    public static void Require(bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref ViolationMessage what)
    {
        if (!holds)
        {
            Assert.Fail(what.Finish());
        }
    }

    public void AppendLiteral(string text) => _text.AppendLiteral(text);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    public string Finish() => _text.ToStringAndClear();
}
