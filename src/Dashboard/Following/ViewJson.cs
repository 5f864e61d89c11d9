using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Dashboard.Rows;

namespace Keelson.Dashboard.Following;

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, UseStringEnumConverter =
        true)]
[JsonSerializable(typeof(ObjectRow))]
[JsonSerializable(typeof(ClusterSummary))]
internal sealed partial class ViewJson : JsonSerializerContext;
