namespace Keelson.Store.Tests.Watch;

/// <summary>Changes whose events have a round size, so that a test can reach a limit exactly.</summary>
internal static class SizedPuts
{
    /// <summary>The size of an event without a previous value, up to revision 127.</summary>
    public const int EventBytes = 100;

    /// <summary>The size of the same change in the history.</summary>
    public const int FrameBytes = 120;

    private static readonly string Value = new('v', 82);

    /// <summary>One revision that puts the keys "k000", "k001" and so on.</summary>
    public static (string Key, string? Value)[] Puts(int count, char prefix = 'k') =>
        [.. Enumerable.Range(0, count).Select(key => ($"{prefix}{key:d3}", (string?)Value))];

    /// <summary>Revisions that each put the key "k000".</summary>
    public static (string Key, string? Value)[][] Revisions(int count) => [.. Enumerable.Repeat(Puts(1), count)];
}
