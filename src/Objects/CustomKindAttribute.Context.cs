using System.Text.Json.Serialization;

namespace Keelson.Objects;

/// <summary>Makes a kind of a <see cref="CustomResource{TSelf, TSpec, TStatus}"/>, named as its class.</summary>
/// <typeparam name="TJson">Generated code for the spec and the status, so that no reflection is needed.</typeparam>
/// <param name="apiVersion">Group and version: "example.com/v1".</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class CustomKindAttribute<TJson>(string apiVersion) : CustomKindAttribute(apiVersion)
    where TJson : JsonSerializerContext, new()
{
    internal override JsonSerializerContext CreateContext() => new TJson();
}
