using System.Text.Json.Serialization;

namespace Keelson.Machines.Upgrades;

/// <summary>An upgrade, as the store has it (docs/formats/upgrade.md). The lists name machines.</summary>
internal sealed record UpgradePlan(Release Release, UpgradeStage Stage)
{
    /// <summary>Those that have yet to finish their turn in this stage.</summary>
    public required IReadOnlyList<string> Pending { get; init; }

    /// <summary>Those that may change their program now.</summary>
    public required IReadOnlyList<string> Turn { get; init; }

    /// <summary>Those that have had a turn to upgrade, and so may have to go back.</summary>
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
    public bool IsActive => Stage is UpgradeStage.Upgrading or UpgradeStage.Returning;

    /// <summary>Whether machines are changing their programs, so that no other plan may begin.</summary>
    [JsonIgnore]
    public bool IsBusy => IsActive && (!IsLate || Turn.Count > 0);

    /// <summary>Whether machines that run the new program may yet return to the former one.</summary>
    [JsonIgnore]
    public bool MayGoBack => IsBusy || Stage == UpgradeStage.Returning;

    public static UpgradePlan Begin(Release release) => new(release, UpgradeStage.Checking)
    {
        Pending = [],
        Turn = [],
        Begun = [],
        Absent = [],
        Awaited = [],
        Failure = "",
    };

    public UpgradeOrder OrderFor(string machine) => new(Release, Stage, Turn.Contains(machine));
}

/// <summary>What an upgrade installs.</summary>
/// <param name="Id">Tells two attempts with the same files apart.</param>
/// <param name="Servers">The masters' API servers, which have the files, as ADDRESS:PORT.</param>
/// <param name="Timeout">How long a machine may take to be healthy.</param>
internal sealed record Release(
    string Id, string Version, IReadOnlyList<ReleaseFile> Files, IReadOnlyList<string> Servers, TimeSpan Timeout);

/// <summary>A machine's part of the plan.</summary>
internal sealed record UpgradeOrder(Release Release, UpgradeStage Stage, bool HasTurn);

internal enum UpgradeStage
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
[JsonSerializable(typeof(UpgradePlan))]
[JsonSerializable(typeof(UpgradeOrder))]
[JsonSerializable(typeof(UpgradeState))]
internal sealed partial class UpgradeJson : JsonSerializerContext;
