namespace Keelson.Machines.Installation;

/// <summary>What systemd is doing with a unit.</summary>
/// <param name="State">Its ActiveState. A unit whose start is queued still has the state in which it has ended.</param>
internal sealed record UnitActivity(string State, bool IsQueued, int Restarts)
{
    public const string Properties = $"Job,ActiveState,NRestarts,Result,{ExitedAt},{DeactivatedAt}";

    private const string ExitedAt = "ExecMainExitTimestampMonotonic";
    private const string DeactivatedAt = "ActiveExitTimestampMonotonic";

    /// <summary>One failure may be a master that was not ready yet.</summary>
    private const int RestartsMax = 3;

    public bool IsActive => State == "active";

    /// <summary>It was stopped, or its program has exited with success.</summary>
    public bool HasEnded => State == "inactive" && !IsQueued;

    /// <summary>
    /// Whether its last process exited with success before any stop had begun. A stop begins when systemd is asked for
    /// one, or when the program says that its machine has left the cluster.
    /// </summary>
    public bool HasExitedUnasked { get; init; }

    /// <summary>Whether systemd has given the unit up, or has started it again several times.</summary>
    public bool KeepsFailing => (State == "failed" && !IsQueued) || Restarts >= RestartsMax;

    /// <summary>Reads the output of <c>systemctl show</c> for <see cref="Properties"/>.</summary>
    public static UnitActivity Parse(string shown)
    {
        ILookup<string, string> values = shown.Split('\n').Select(static line => line.Split('=', 2))
            .ToLookup(static parts => parts[0], static parts => parts[^1]);
        long NumberOf(string name) => long.TryParse(values[name].FirstOrDefault(), out long number) ? number : 0;

        return new UnitActivity(
            values["ActiveState"].FirstOrDefault(""),
            IsQueued: values["Job"].FirstOrDefault("") is not ("" or "0"),
            (int)NumberOf("NRestarts"))
        {
            // A unit stops being active when its stop begins, and otherwise only once its process has exited.
            HasExitedUnasked = values["Result"].Contains("success")
                && NumberOf(ExitedAt) is > 0 and var exited && exited <= NumberOf(DeactivatedAt),
        };
    }
}
