using System.Text.Json;
using System.Text.Json.Serialization;

namespace Keelson.Client.History;

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ChangeList))]
[JsonSerializable(typeof(PastPage))]
internal sealed partial class HistoryJson : JsonSerializerContext;
