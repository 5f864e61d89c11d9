using System.Text.Json;
using System.Text.Json.Serialization;

namespace Keelson.NodeAgent.Checks;

/// <summary>The requests by which a machine is asked to check itself (docs/formats/checks.md).</summary>
internal static class CheckPages
{
    public const string Root = "check";
    public const string Begin = "begin";
    public const string Run = "run";
    public const string End = "end";
    public const string Sandbox = "sandbox";
    public const string Pods = "pods";
    public const string Api = "api";
    public const string Work = "work";
    public const string Offer = "offer";
    public const string Withdraw = "withdraw";
    public const string Follow = "follow";

    /// <summary>How long one thing may take before it has failed. A busy machine needs several seconds.</summary>
    public static TimeSpan Patience { get; } = TimeSpan.FromSeconds(15);

    /// <summary>When a check ends whose caller has gone. A master begins it on many nodes before it goes on.</summary>
    public static TimeSpan Lapse { get; } = TimeSpan.FromMinutes(3);

    public static byte[] Write(CheckPage page) =>
        JsonSerializer.SerializeToUtf8Bytes(page, CheckJson.Default.CheckPage);

    /// <exception cref="JsonException">The bytes are no such page.</exception>
    public static CheckPage Read(byte[] bytes)
    {
        CheckPage? page = JsonSerializer.Deserialize(bytes, CheckJson.Default.CheckPage);
        // The serializer refuses null for a property, but not for the item of a list.
        bool hasNull = page is null || page.Results.Contains(null) || page.Echoes.Contains(null)
            || page.Pods.Any(
                static pod => pod is null || pod.Addresses.Contains(null) || pod.Containers.Contains(null));
        return hasNull ? throw new JsonException("its response has a null in place of a value") : page!;
    }
}

/// <summary>The response to each of those requests.</summary>
/// <param name="Echoes">Where the node sends back what other nodes' checks send, as ADDRESS:PORT.</param>
internal sealed record CheckPage(
    IReadOnlyList<CheckResult> Results, IReadOnlyList<string> Echoes, IReadOnlyList<RunningPod> Pods)
{
    public static CheckPage Of(params IReadOnlyList<CheckResult> results) => new(results, [], []);
}

/// <summary>A pod as the container runtime has it.</summary>
/// <param name="Name">With its namespace.</param>
/// <param name="Addresses">Empty for a pod in the node's network.</param>
/// <param name="Containers">Those that run.</param>
internal sealed record RunningPod(
    string Uid, string Name, IReadOnlyList<string> Addresses, IReadOnlyList<RunningContainer> Containers);

internal sealed record RunningContainer(string Name, string Id);

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(CheckPage))]
internal sealed partial class CheckJson : JsonSerializerContext;
