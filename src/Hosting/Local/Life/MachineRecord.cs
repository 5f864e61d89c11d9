using System.Text.Json.Serialization;
using Keelson.Hosting.Flags;

namespace Keelson.Hosting.Local.Life;

/// <summary>
/// What a machine has recorded about itself: <c>machine.json</c> (docs/formats/machine.md). Null means that there is
/// nothing to say.
/// </summary>
internal sealed record MachineRecord
{
    /// <summary>That of a directory without the file.</summary>
    public static MachineRecord Empty { get; } = new();

    public MachineStage Stage { get; init; }

    /// <summary>Its place in a cluster of several machines.</summary>
    [JsonIgnore]
    public MachineFile? Membership { get; init; }

    /// <summary>Whether it has had the cluster's objects in its own store, so that an empty one is a loss.</summary>
    public bool HasHadStore { get; init; }

    /// <summary>Whether <c>keelson setup</c> has installed it.</summary>
    public bool IsSetUp { get; init; }

    /// <summary>Whether its cluster is a copy that tries a backup, beside the real one.</summary>
    public bool IsDrill { get; init; }

    /// <summary>Whether a new cluster uses WireGuard, until <see cref="LastFlags"/> says so.</summary>
    public bool BeginsEncrypted { get; init; }

    /// <summary>The name under which it has last run, which outlasts a new host name.</summary>
    public string? LastName { get; init; }

    /// <summary>The arguments that start it as it was started last.</summary>
    public IReadOnlyList<string>? LastCommand { get; init; }

    /// <summary>The cluster-wide flags of its last start, as NAME=VALUE.</summary>
    public IReadOnlyList<string>? LastFlags { get; init; }

    /// <summary>All flags of its last start, for <c>keelson config</c>.</summary>
    public IReadOnlyList<SettingValue>? LastValues { get; init; }

    /// <summary>The <see cref="StoredSettings"/> that it keeps, whatever becomes of <see cref="Trial"/>.</summary>
    public IReadOnlyList<string>? Settings { get; init; }

    /// <summary>Its part in the latest change of those.</summary>
    public SettingsTrial? Trial { get; init; }

    /// <summary>The stored settings with which it starts.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> SettingsInForce =>
        Trial is { Phase: RolloutPhase.Trying or RolloutPhase.Upgraded } trial ? trial.Settings : Settings ?? [];

    /// <summary>The restores for which it has stopped serving. See <see cref="RestoreHold"/>.</summary>
    public IReadOnlyList<string>? Holds { get; init; }

    /// <summary>The masters that a restore on this machine has stopped, until that restore has succeeded.</summary>
    public StoppedPeers? Stopped { get; init; }

    /// <summary>While its state is being exchanged for another.</summary>
    public ExchangePlan? Exchange { get; init; }

    /// <summary>The IDs of the last tokens for which it has set its state aside, or must not do so.</summary>
    public IReadOnlyList<string>? UsedTokens { get; init; }

    /// <summary>Whether it was read from the files of release 0.6.0 or earlier, and is still kept in those.</summary>
    [JsonIgnore]
    public bool IsInEarlierFiles { get; init; }

    /// <summary>What belongs to the machine and not to its cluster, and so outlasts an exchange.</summary>
    public MachineRecord WithoutCluster() => new()
    {
        IsSetUp = IsSetUp,
        LastName = LastName,
        LastFlags =
            LastFlags is null ? null : FlagSet.Parse(LastFlags).Without(FlagSet.Parse(SettingsInForce)).ToWords(),
        UsedTokens = UsedTokens,
    };

    public MachineRecord WithHold(string hold) => this with { Holds = [.. (Holds ?? []).Except([hold]), hold] };

    /// <param name="hold">Null for all.</param>
    public MachineRecord WithoutHold(string? hold) =>
        this with { Holds = hold is not null && Holds?.Except([hold]).ToArray() is [_, ..] left ? left : null };

    public MachineRecord Rejoining(string token) => WithToken(token) with { Stage = MachineStage.Joining };

    /// <summary>A second restore brings back the token of the first one's line, which must stay harmless.</summary>
    public MachineRecord WithToken(string id)
    {
        const int TokensMax = 100;
        return this with { UsedTokens = [.. (UsedTokens ?? []).Append(id).TakeLast(TokensMax)] };
    }
}

/// <param name="Id">That of the plan.</param>
/// <param name="Timeout">How long the machine may take to be healthy with these settings.</param>
internal sealed record SettingsTrial(string Id, IReadOnlyList<string> Settings, TimeSpan Timeout)
{
    public RolloutPhase Phase { get; init; }

    /// <inheritdoc cref="RolloutProgress.Reason"/>
    public string? Reason { get; init; }

    /// <summary>The node that was ready before, and has to be again; null for none.</summary>
    public string? Node { get; init; }

    /// <summary>How often it has begun to start with them.</summary>
    public int Starts { get; init; }

    /// <summary>Its <see cref="MachineRecord.LastFlags"/> before, since a master remembers the new ones.</summary>
    public IReadOnlyList<string>? FormerFlags { get; init; }

    /// <summary>How often the masters have had it go back for another turn.</summary>
    public int Retries { get; init; }

    /// <summary>Whether it is going back for that reason, which is no failure of the change.</summary>
    public bool IsRetrying { get; init; }

    [JsonIgnore]
    public RolloutProgress Progress => new(Id, IsRetrying ? RolloutPhase.Checking : Phase, Reason ?? "");
}

/// <param name="Urls">Their peer URLs.</param>
internal sealed record StoppedPeers(string Hold, IReadOnlyList<string> Urls);

/// <summary>The renames of an exchange, which are recorded before the first.</summary>
/// <param name="Folder">Where the former state goes.</param>
/// <param name="Former">The paths that move there.</param>
/// <param name="New">The names that come from the stage.</param>
/// <param name="FormerRecord">The file of the record as it was, even if it was damaged; null if there was none.</param>
internal sealed record ExchangePlan(
    string Folder, IReadOnlyList<string> Former, IReadOnlyList<string> New, string? FormerRecord = null);
