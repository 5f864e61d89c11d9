using System.Text;
using Keelson.Fuzz.Driver;
using Keelson.Objects;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;

namespace Keelson.Fuzz.Targets;

/// <summary>The fields of an entry of managedFields.</summary>
internal sealed class ManagedFieldsTarget : FuzzTarget
{
    private static readonly string[] Samples =
    [
        """{"f:metadata":{"f:finalizers":{".":{},"v:\"a/b\"":{}},"f:labels":{".":{},"f:app":{}}}}""",
        """{"f:spec":{"f:ports":{"k:{\"port\":80,\"protocol\":\"TCP\"}":{".":{},"f:port":{}}}}}""",
        """{"f:b":{"i:3":{},"v:[1, true]":null,"x:new":{}},"f:a":{"k:{\"b\":\"<\",\"a\":1.5}":{}},"f:b":{}}""",
    ];

    public override string Name => "managed-fields";

    public override int SmokeInputs => 12_500;

    public override Func<bool> Prepare(FuzzInput input) => () =>
    {
        FieldSet set;
        try
        {
            set = FieldsV1.Read(input.Parts[0]);
        }
        catch (ObjectFormatException)
        {
            return false;
        }

        RawJson written = FieldsV1.Write(set);
        FieldSet again = FieldsV1.Read(written.Utf8.Span);
        if (!again.Except(set).IsEmpty || !set.Except(again).IsEmpty || !FieldsV1.Write(again).Equals(written))
        {
            throw new FuzzViolationException($"{written} is read as another set");
        }

        if (!set.IsEmpty && !FieldsV1.MayHaveAny(RawJson.Parse(input.Parts[0])!, set))
        {
            throw new FuzzViolationException($"the search misses {written} in the text that it was read from");
        }

        return true;
    };

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(static sample => new FuzzInput([Encoding.UTF8.GetBytes(sample)]))];
}
