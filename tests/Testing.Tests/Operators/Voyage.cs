using System.Text.Json.Serialization;
using Keelson.Objects;

namespace Keelson.Testing.Tests.Operators;

[CustomKind<VoyageJson>("example.com/v1")]
internal sealed partial class Voyage : CustomResource<Voyage, Voyage.Route, Voyage.Progress>
{
    /// <param name="Country">Its default is false in YAML unless it is quoted.</param>
    internal sealed record Route(string HomePort, string Country = "no", ResourceRequirements? Cargo = null);

    internal sealed record Progress(string Log);

    [JsonSerializable(typeof(Route)), JsonSerializable(typeof(Progress))]
    private sealed partial class VoyageJson : JsonSerializerContext;
}
