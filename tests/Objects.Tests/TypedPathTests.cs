using System.Collections;
using Keelson.Base.Codec;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Tests;

/// <summary>Goal: each shortcut gives what the way through JSON gives. Method: random states of every kind.</summary>
[Category("Long")]
public sealed class TypedPathTests
{
    private const int Seed = 1;

    [TestCaseSource(typeof(RandomObjects), nameof(RandomObjects.Kinds))]
    public void TypedDiff_EqualsTheDiffOfTheJson(KindDescription kind)
    {
        var filled = (KubernetesObject)ObjectJson.Read(
            kind, System.Text.Encoding.UTF8.GetBytes(FilledDocument.Of(kind).ToJsonString()));
        KubernetesObject[] states = [filled, .. new RandomObjects(Seed).StatesOf(kind, 60)];
        foreach ((KubernetesObject one, KubernetesObject other) in states.Zip(states[1..]))
        {
            AssertSameDiff(one, other);
            AssertSameDiff(other, one);
        }
    }

    [TestCaseSource(typeof(RandomObjects), nameof(RandomObjects.Kinds))]
    public void NormalizedClone_EqualsTheDecodedJson(KindDescription kind)
    {
        foreach (KubernetesObject value in new RandomObjects(Seed).StatesOf(kind, 20))
        {
            ApiDocument decoded = ObjectJson.Read(kind, ObjectJson.ToBytes(value));
            Assert.That(Dump(value.Clone(normalizes: true)), Is.EqualTo(Dump(decoded)));
        }
    }

    [TestCaseSource(typeof(RandomObjects), nameof(RandomObjects.Kinds))]
    public void Conversion_EqualsTheEncodedObject(KindDescription kind)
    {
        foreach (KubernetesObject state in new RandomObjects(Seed).StatesOf(kind, 20))
        {
            var value = (KubernetesObject)state.Clone(normalizes: true);
            value.Metadata.ResourceVersion = "";
            var converted = new ProtoBuffer();
            ObjectProtobuf.Convert(converted, kind, ObjectJson.ToBytes(value), version: 42);
            value.Metadata.ResourceVersion = "42";
            Assert.That(
                Documents.Write(ObjectProtobuf.Read(kind, converted.Written)),
                Is.EqualTo(Documents.Write(Documents.ThroughProtobuf(value))));
        }
    }

    [Test]
    public void Conversion_OfAnEditedValue_IgnoresSpacesEscapesAndUnknownFields()
    {
        var converted = new ProtoBuffer();
        ObjectProtobuf.Convert(converted, CoreV1.Pod.Definition, """
            { "metadata" : { "n\u0061me" : "a\"" , "other" : [ "]" ] , "generation" : 7 , "labels" : null ,
              "creationTimestamp" : "2026-01-02T04:04:05+01:00" } }
            """u8);
        Assert.That(
            Documents.Write(ObjectProtobuf.Read(CoreV1.Pod.Definition, converted.Written)),
            Does.Contain("""{"name":"a\"","generation":7,"creationTimestamp":"2026-01-02T03:04:05Z"}"""));
    }

    [TestCaseSource(typeof(RandomObjects), nameof(RandomObjects.Kinds))]
    public void DecodingForACache_LosesOnlyTheObjectsOwnManagedFields(KindDescription kind)
    {
        var cache = new CacheDecoding(SkipsManagedFields: true, new SharedValues());
        foreach (KubernetesObject state in new RandomObjects(Seed).StatesOf(kind, 20))
        {
            byte[] json = ObjectJson.ToBytes(state);
            var expected = (KubernetesObject)ObjectJson.Read(kind, json);
            expected.Metadata.ManagedFields = null;
            ApiDocument[] decoded =
            [
                .. ObjectJson.ReadList(kind, [.. "{\"items\":["u8, .. json, .. ","u8, .. json, .. "]}"u8], cache).Items,
                ObjectJson.ReadEvent(kind, [.. "{\"type\":\"ADDED\",\"object\":"u8, .. json, .. "}"u8], cache).Object,
            ];
            Assert.That(decoded.Select(Documents.Write), Is.All.EqualTo(Documents.Write(expected)));
        }
    }

    [Test]
    public void DecodingForACache_SharesRepeatedParts()
    {
        var cache = new CacheDecoding(SkipsManagedFields: false, new SharedValues());
        Dictionary<string, string>? Read() => ((KubernetesObject)ObjectJson.ReadEvent(
            CoreV1.Pod.Definition, """{"type":"ADDED","object":{"metadata":{"labels":{"a":"b"}}}}"""u8, cache).Object)
            .Metadata.Labels;

        Dictionary<string, string>?[] labels = [Read(), Read(), Read()];
        Assert.That(labels[2], Is.SameAs(labels[1]).And.Not.Null);
    }

    private static void AssertSameDiff(KubernetesObject before, KubernetesObject after)
    {
        static string TextOf(FieldChanges changes) => $"{FieldsV1.Write(changes.Set)}{FieldsV1.Write(changes.Removed)}";

        Assert.That(
            TextOf(TypedDiff.Between(before, after, ValueLayout.Of(after.Kind))),
            Is.EqualTo(TextOf(FieldChanges.BetweenJson(before, after))));
    }

    /// <summary>Shows all that a program could tell apart.</summary>
    private static string Dump(object? value) => value switch
    {
        null => "null",
        DateTimeOffset time => $"{time:O}",
        Quantity amount => $"{amount} {amount.Format}",
        IDictionary map => Dump(map.Keys) + Dump(map.Values),
        ICollection items => $"[{string.Join(',', items.Cast<object>().Select(Dump))}]",
        IFieldValues => string.Concat(
            RandomObjects.FieldsOf(value).Select(field => $" {field.Name}={Dump(field.GetValue(value))}")),
        _ => $"{value}",
    };
}
