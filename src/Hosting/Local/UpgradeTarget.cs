namespace Keelson.Hosting.Local;

/// <summary>What <c>keelson upgrade</c> may replace on a machine.</summary>
/// <param name="Program">The file that its service runs, without links; empty if the machine is excluded.</param>
/// <param name="Exclusion">Why the machine has to be upgraded by hand; null if it takes part.</param>
internal sealed record UpgradeTarget(string Program, string? Exclusion)
{
    public static UpgradeTarget NotInstalled { get; } = Excluded("it does not run as keelson.service");

    /// <summary>Whether an earlier program may still come back, which must then be able to read the data.</summary>
    public Func<bool> MayGoBack { get; init; } = static () => false;

    public static UpgradeTarget Excluded(string reason) => new("", reason);
}
