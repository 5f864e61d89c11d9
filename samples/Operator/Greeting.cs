// The kind that the operator brings.
using System.Text.Json.Serialization;
using Keelson.Objects;

namespace Keelson.Samples.Operator;

[CustomKind<GreetingJson>("example.com/v1")]
internal sealed partial class Greeting : CustomResource<Greeting, Greeting.Wish, Greeting.Report>
{
    internal sealed record Wish([CustomField(Column = "Whom", MaxLength = 80)] string Whom, string Word = "ahoy");

    internal sealed record Report([CustomField(Column = "Said")] string Said);

    [JsonSerializable(typeof(Wish)), JsonSerializable(typeof(Report))]
    private sealed partial class GreetingJson : JsonSerializerContext;
}
