using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Hosting.Flags;
using Keelson.Machines.Status;

namespace Keelson.Machines.Plans;

/// <summary>
/// An upgrade or a change of settings, which goes from machine to machine (docs/formats/upgrade.md). The lists name
/// machines.
/// </summary>
internal sealed record RolloutPlan(Release Release, RolloutStage Stage)
{
    /// <summary>In a large cluster some node takes another turn in most hours, and the watch has to end.</summary>
    private const int WatchesMax = 3;

    /// <summary>Those that have yet to finish their turn in this stage.</summary>
    public required IReadOnlyList<string> Pending { get; init; }

    /// <summary>Those that may restart now.</summary>
    public required IReadOnlyList<string> Turn { get; init; }

    /// <summary>Those that have had a turn, and so may have to go back.</summary>
    public required IReadOnlyList<string> Begun { get; init; }

    /// <summary>Pending ones that are not waited for. They get their turn when they are back.</summary>
    public required IReadOnlyList<string> Absent { get; init; }

    /// <summary>Those that hold the next turn up.</summary>
    public required IReadOnlyList<string> Awaited { get; init; }

    /// <summary>Whether only absent machines were left, so that the command has ended.</summary>
    public bool IsLate { get; init; }

    /// <summary>Whether all guards still watch after the last turn, so that a failure takes all back.</summary>
    public bool IsWatched { get; init; }

    /// <summary>How long the watch had lasted when this version was written.</summary>
    public TimeSpan Watched { get; init; }

    /// <summary>Those whose turn came after the watch, and whose guards still watch. Each goes back alone.</summary>
    public IReadOnlyList<string>? Latecomers { get; init; }

    /// <summary>Those that go back without waiting for a turn.</summary>
    public IReadOnlyList<string>? Recalled { get; init; }

    /// <summary>The nodes that are examined throughout, beside the masters and those whose turn it is.</summary>
    public IReadOnlyList<string>? Witnesses { get; init; }

    /// <summary>The <see cref="Defect.Key"/> of each that was there before. Null if nobody has looked.</summary>
    public IReadOnlyList<string>? Known { get; init; }

    /// <summary>
    /// New problems of single nodes in the watch. Each makes its node go back and take another turn, and counts against
    /// the release if it is new again after that.
    /// </summary>
    public IReadOnlyList<Defect>? Doubts { get; init; }

    /// <summary>The cluster's settings before this change of them.</summary>
    public IReadOnlyList<string>? FormerSettings { get; init; }

    /// <summary>What has failed last; empty if nothing has.</summary>
    public required string Failure { get; init; }

    [JsonIgnore]
    public bool IsActive => Stage is RolloutStage.Upgrading or RolloutStage.Returning;

    /// <summary>Whether machines are restarting, so that no other plan may begin.</summary>
    [JsonIgnore]
    public bool IsBusy => IsActive && (!IsLate || Turn.Count > 0);

    /// <summary>Whether machines that have the release may yet return to the former one.</summary>
    [JsonIgnore]
    public bool MayGoBack => IsBusy || IsWatched || Stage == RolloutStage.Returning;

    /// <summary>Whether every machine that could be reached has got the release, and none was to go back.</summary>
    [JsonIgnore]
    public bool HasArrived => Stage == RolloutStage.Done || (Stage == RolloutStage.Upgrading && IsLate);

    /// <summary>Whether the release is the cluster's for good.</summary>
    [JsonIgnore]
    public bool IsDecided => HasArrived && !IsWatched;

    /// <summary>How long this version has to last for the watch to end. Each step begins the watch anew.</summary>
    [JsonIgnore]
    public TimeSpan WatchLeft => IsWatched
        ? new(Math.Clamp(((Release.WatchTime * WatchesMax) - Watched).Ticks, 0, Release.WatchTime.Ticks))
        : Release.WatchTime;

    /// <exception cref="IOException">The bytes are no plan.</exception>
    public static RolloutPlan Parse(ReadOnlySpan<byte> value)
    {
        try
        {
            return JsonSerializer.Deserialize(value, RolloutJson.Default.RolloutPlan) ?? throw new JsonException();
        }
        catch (JsonException exception)
        {
            throw new IOException($"the store has a damaged plan: {exception.Message}", exception);
        }
    }

    public static RolloutPlan Begin(Release release) => new(release, RolloutStage.Checking)
    {
        Pending = [],
        Turn = [],
        Begun = [],
        Absent = [],
        Awaited = [],
        Failure = "",
    };

    public RolloutOrder OrderFor(string machine)
    {
        int retries = IsWatched ? DoubtsOf(machine).Count() : 0;

        // A machine that joins during the watch has no turn to wait for.
        bool isNewcomer = IsWatched && !Release.IsProgram && !Pending.Contains(machine) && retries == 0;
        return new(Release, Stage, Turn.Contains(machine) || isNewcomer)
        {
            IsRecalled = Recalled?.Contains(machine) == true,
            IsSettled = IsDecided && !Turn.Contains(machine) && Latecomers?.Contains(machine) != true,
            Retries = retries,
        };
    }

    public IEnumerable<Defect> DoubtsOf(string machine) => (Doubts ?? []).Where(doubt => doubt.Machine == machine);

    /// <summary>No further machine gets the release. Unless that is decided, those that have it go back.</summary>
    public RolloutPlan Withdraw(string reason)
    {
        RolloutPlan next = this with { Failure = reason, Absent = [], Awaited = [], IsWatched = false };
        return Stage switch
        {
            RolloutStage.Checking => next with { Stage = RolloutStage.Undone },
            RolloutStage.Upgrading when IsDecided =>
                next with { Stage = RolloutStage.Done, Pending = [], Turn = [], Latecomers = null },
            RolloutStage.Upgrading => next with { Stage = RolloutStage.Returning, Pending = Begun, IsLate = false },
            _ => this,
        };
    }

    /// <summary>A silent machine may have gone back by itself, so each stays pending until it says otherwise.</summary>
    public RolloutPlan EndWatch() =>
        Expect(IsWatched ? Begun : Latecomers ?? []) with { IsWatched = false, Latecomers = null };

    /// <summary>Makes machines pending again.</summary>
    public RolloutPlan Expect(IReadOnlyList<string> machines) =>
        this with { Pending = [.. Pending.Union(machines)], Absent = IsLate ? [.. Absent.Union(machines)] : Absent };
}

/// <summary>What a rollout gives each machine: a program, or settings.</summary>
/// <param name="Id">Tells two attempts with the same contents apart.</param>
/// <param name="Version">The program's, or the names of the settings that change.</param>
/// <param name="Servers">The masters' API servers, which have the files, as ADDRESS:PORT.</param>
/// <param name="Timeout">How long a machine may take to be healthy.</param>
internal sealed record Release(
    string Id, string Version, IReadOnlyList<ReleaseFile> Files, IReadOnlyList<string> Servers, TimeSpan Timeout)
{
    public static TimeSpan DefaultWatch { get; } = TimeSpan.FromHours(1);

    /// <summary>How long a turn has to be without a new problem. A plan of 0.6.0 has none: one look decides.</summary>
    public TimeSpan Soak { get; init; }

    /// <summary>How long the guards watch after the last turn; null in a plan of 0.6.0.</summary>
    public TimeSpan? Watch { get; init; }

    /// <summary>The node that goes before the others; null for any.</summary>
    public string? First { get; init; }

    /// <summary>Where the backup from before the upgrade is, for people; null if that is not known.</summary>
    public string? Backup { get; init; }

    /// <summary>All <see cref="StoredSettings"/> after the change; null for an upgrade.</summary>
    public IReadOnlyList<string>? Settings { get; init; }

    [JsonIgnore]
    public bool IsProgram => Settings is null;

    /// <summary>Whether each machine takes the program that it has kept from before its latest upgrade.</summary>
    [JsonIgnore]
    public bool IsRollback => IsProgram && Files.Count == 0;

    [JsonIgnore]
    public TimeSpan WatchTime => Watch ?? DefaultWatch;

    /// <summary>Whether pods cannot talk between changed and unchanged nodes, so that only the end counts.</summary>
    [JsonIgnore]
    public bool ChangesNetwork =>
        !IsProgram && Version.Split(", ").Any(static name => $"--{name}" is FlagNames.PodNetwork or "--pod-mtu");

    [JsonIgnore]
    public RolloutWords Words => new(this);

    /// <summary>Why a machine that reports takes no part; null if it does.</summary>
    public string? FindExclusion(MachineReport report) => (IsProgram, report.TakesSettings) switch
    {
        (true, _) when IsRollback && report.Version == Version => "it has that version",
        (true, _) => report.UpgradeExclusion,
        (_, true) => null,
        _ => "it runs an earlier release, or was not started by `keelson up` or `keelson join`",
    };
}

/// <summary>A machine's part of the plan.</summary>
internal sealed record RolloutOrder(Release Release, RolloutStage Stage, bool HasTurn)
{
    /// <summary>Whether it has to go back now, without a turn.</summary>
    public bool IsRecalled { get; init; }

    /// <summary>Whether it keeps the release for good, if it has that.</summary>
    public bool IsSettled { get; init; }

    /// <summary>How many doubts are about it. Whenever that grows, it goes back for another turn.</summary>
    public int Retries { get; init; }
}

internal enum RolloutStage
{
    /// <summary>The machines fetch the files and check them. Only the command goes on from here.</summary>
    Checking,

    Upgrading,
    Done,

    /// <summary>A machine has failed, and those that were upgraded go back.</summary>
    Returning,

    Undone,
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(RolloutPlan))]
[JsonSerializable(typeof(RolloutOrder))]
[JsonSerializable(typeof(SettingsOrder))]
[JsonSerializable(typeof(UpgradeState))]
internal sealed partial class RolloutJson : JsonSerializerContext;
