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

    /// <summary>Whether only absent machines were left. From then on, a machine that fails goes back alone.</summary>
    public bool IsLate { get; init; }

    /// <summary>What has failed last; empty if nothing has.</summary>
    public required string Failure { get; init; }

    [JsonIgnore]
    public bool IsActive => Stage is RolloutStage.Upgrading or RolloutStage.Returning;

    /// <summary>Whether machines are restarting, so that no other plan may begin.</summary>
    [JsonIgnore]
    public bool IsBusy => IsActive && (!IsLate || Turn.Count > 0);

    /// <summary>Whether machines that have the release may yet return to the former one.</summary>
    [JsonIgnore]
    public bool MayGoBack => IsBusy || Stage == RolloutStage.Returning;

    /// <summary>Whether the release is the cluster's for good.</summary>
    [JsonIgnore]
    public bool IsDecided => Stage == RolloutStage.Done || (Stage == RolloutStage.Upgrading && IsLate);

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

    public RolloutOrder OrderFor(string machine) => new(Release, Stage, Turn.Contains(machine));
}

/// <summary>What a rollout gives each machine: a program, or settings.</summary>
/// <param name="Id">Tells two attempts with the same contents apart.</param>
/// <param name="Version">The program's, or the names of the settings that change.</param>
/// <param name="Servers">The masters' API servers, which have the files, as ADDRESS:PORT.</param>
/// <param name="Timeout">How long a machine may take to be healthy.</param>
internal sealed record Release(
    string Id, string Version, IReadOnlyList<ReleaseFile> Files, IReadOnlyList<string> Servers, TimeSpan Timeout)
{
    /// <summary>All <see cref="StoredSettings"/> after the change; null for an upgrade.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Settings { get; init; }

    [JsonIgnore]
    public bool IsProgram => Settings is null;

    [JsonIgnore]
    public bool ChangesNetwork => !IsProgram && Version.Split(", ").Contains(FlagNames.PodNetwork[2..]);

    [JsonIgnore]
    public RolloutWords Words => new(this);

    /// <summary>Why a machine that reports takes no part; null if it does.</summary>
    public string? FindExclusion(MachineReport report) => (IsProgram, report.TakesSettings) switch
    {
        (true, _) => report.UpgradeExclusion,
        (_, true) => null,
        _ => "it runs an earlier release, or was not started by `keelson up` or `keelson join`",
    };
}

/// <summary>A machine's part of the plan.</summary>
internal sealed record RolloutOrder(Release Release, RolloutStage Stage, bool HasTurn);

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
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(RolloutPlan))]
[JsonSerializable(typeof(RolloutOrder))]
[JsonSerializable(typeof(SettingsOrder))]
[JsonSerializable(typeof(UpgradeState))]
internal sealed partial class RolloutJson : JsonSerializerContext;
