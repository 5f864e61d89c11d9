using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Dashboard.Rows;
using Keelson.Dashboard.Verdicts;

namespace Keelson.Dashboard.Following;

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, UseStringEnumConverter =
        true)]
[JsonSerializable(typeof(ObjectRow))]
[JsonSerializable(typeof(ClusterSummary))]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(Suspicion))]
[JsonSerializable(typeof(UndoAdvice))]
internal sealed partial class ViewJson : JsonSerializerContext;
