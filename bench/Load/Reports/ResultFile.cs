using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Keelson.Processes;

namespace Keelson.Bench.Load.Reports;

/// <summary>
/// Results as JSON lines, one per run, so that a performance change can show its lines before and after.
/// </summary>
internal static class ResultFile
{
    public static readonly JsonSerializerOptions Options = new()
    {
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    /// <summary>Appends to folder/name.jsonl: time, commit, machine, then the facts.</summary>
    public static void Append<T>(string folder, string name, T facts)
    {
        Directory.CreateDirectory(folder);
        JsonObject line = new()
        {
            ["time"] = DateTime.UtcNow.ToString("s", CultureInfo.InvariantCulture) + "Z",
            ["commit"] = Checkout.Commit(),
            ["machine"] = JsonSerializer.SerializeToNode(Machine.Current(), Options),
            ["result"] = JsonSerializer.SerializeToNode(facts, Options),
        };
        File.AppendAllText(Path.Combine(folder, $"{name}.jsonl"), line.ToJsonString(Options) + "\n");
    }
}
