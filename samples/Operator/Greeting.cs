// The operator's custom kind.
using System.Text.Json.Serialization;
using Keelson.Objects;

namespace Keelson.Samples.Operator;

[CustomKind<GreetingJson>("example.com/v1")]
internal sealed partial class Greeting : CustomResource<Greeting, Greeting.GreetingSpec, Greeting.GreetingStatus>
{
    internal sealed record GreetingSpec(
        [CustomField(Column = "Whom", MaxLength = 80)] string Whom, string Word = "ahoy");

    internal sealed record GreetingStatus([CustomField(Column = "Said")] string Said);

    [JsonSerializable(typeof(GreetingSpec)), JsonSerializable(typeof(GreetingStatus))]
    private sealed partial class GreetingJson : JsonSerializerContext;
}
