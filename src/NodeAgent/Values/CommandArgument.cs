namespace Keelson.NodeAgent.Values;

/// <summary>An argument that is no option, even for a helper that mount calls without "--".</summary>
internal sealed record CommandArgument
{
    private CommandArgument(string text) => Text = text;

    public string Text { get; }

    public static bool IsValid(string text) => text is [not '-', ..] && !text.Any(char.IsControl);

    /// <exception cref="InvalidTextException">The text is not valid.</exception>
    public static CommandArgument Of(string text) => IsValid(text) ? new(text)
        : throw new InvalidTextException("an argument without a leading '-' and control characters", text);

    public override string ToString() => Text;
}
