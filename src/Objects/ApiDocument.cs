using System.Text.Json.Serialization;
using Keelson.Objects.Json;
using Keelson.Objects.Rules;

namespace Keelson.Objects;

/// <summary>A document of the Kubernetes API, with a kind and an apiVersion.</summary>
[JsonConverter(typeof(KubernetesJsonConverter))]
public abstract class ApiDocument
{
    [JsonIgnore]
    public abstract KindDescription Kind { get; }

    /// <summary>A deep copy.</summary>
    public abstract ApiDocument Clone();

    /// <summary>Deep equality; null and empty lists are equal.</summary>
    public abstract bool DeepEquals(ApiDocument? other);

    /// <param name="normalizes">
    /// Makes the copy of a generated class what writing and reading its JSON would: times lose their fractions, and
    /// omitted lists become null.
    /// </param>
    internal virtual ApiDocument Clone(bool normalizes) => Clone();

    /// <summary>Writes the properties of an object that was already begun, except kind and apiVersion.</summary>
    internal abstract void WriteFields(JsonWriter json);

    /// <summary>Writes the fields of the object's message.</summary>
    internal abstract void WriteFields(ProtoBuffer proto);

    /// <summary>Sets the defaults of missing fields.</summary>
    internal virtual void SetDefaults()
    {
    }

    /// <summary>Removes what only later versions of Kubernetes serve.</summary>
    internal virtual void DropNewerThan(FeatureSet features)
    {
    }

    /// <summary>Checks the fields that have limits of their own.</summary>
    /// <param name="path">The path in the surrounding object; null at the top.</param>
    /// <param name="errors">Receives the errors.</param>
    internal virtual void CheckFields(FieldPath? path, FieldFaults errors)
    {
    }

    private protected static FieldPath Below(FieldPath? path, string name) => path?.Child(name) ?? FieldPath.Of(name);
}
