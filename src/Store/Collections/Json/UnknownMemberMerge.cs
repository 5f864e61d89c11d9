using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>Copies written JSON, and adds the members of the stored JSON that the contract does not know.</summary>
internal sealed class UnknownMemberMerge
{
    private readonly ArrayBufferWriter<byte> _output = new();
    private bool _hasAdded;

    /// <summary>Null if there is nothing to add.</summary>
    /// <inheritdoc cref="ElementMatching.Match" path="/exception"/>
    public static byte[]? Merge(JsonElement stored, JsonElement written, KnownMembers known)
    {
        var merge = new UnknownMemberMerge();
        merge.Write(stored, written, known);
        return merge._hasAdded ? merge._output.WrittenSpan.ToArray() : null;
    }

    private static bool HaveSameType(JsonElement stored, JsonElement written, string discriminator)
    {
        bool isNamed = stored.TryGetProperty(discriminator, out JsonElement one);
        return isNamed == written.TryGetProperty(discriminator, out JsonElement other)
            && (!isNamed || JsonElement.DeepEquals(one, other));
    }

    private void Write(JsonElement stored, JsonElement written, KnownMembers? known)
    {
        switch (stored.ValueKind == written.ValueKind ? written.ValueKind : JsonValueKind.Undefined, known?.Kind)
        {
            case (JsonValueKind.Object, JsonTypeInfoKind.Object)
                when HaveSameType(stored, written, known!.Discriminator):
                WriteObject(stored, written, known);
                break;
            case (JsonValueKind.Object, JsonTypeInfoKind.Dictionary):
                WriteEntries(stored, written, known!.Elements);
                break;
            case (JsonValueKind.Object, JsonTypeInfoKind.Enumerable)
                when HaveSameType(stored, written, known!.Discriminator):
                WriteEntries(stored, written, known);
                break;
            case (JsonValueKind.Array, JsonTypeInfoKind.Enumerable):
                WriteElements([.. stored.EnumerateArray()], [.. written.EnumerateArray()], known!.Elements!);
                break;
            default:
                _output.Write(JsonMarshal.GetRawUtf8Value(written));
                break;
        }
    }

    private void WriteObject(JsonElement stored, JsonElement written, KnownMembers declared)
    {
        KnownMembers known = declared.For(written);
        var before = new Dictionary<int, JsonElement>();
        var unknown = new List<JsonProperty>();
        int leading = 0;
        foreach (JsonProperty member in stored.EnumerateObject())
        {
            int place = known.PlaceOf(member.Name);
            if (place >= 0 || declared.IsMetadata(member.Name))
            {
                before[place] = member.Value;
            }
            else if (known.KeepsOthers && !written.TryGetProperty(member.Name, out _) && !IsLinked(member, known))
            {
                unknown.Add(member);
                leading += before.Count == 0 ? 1 : 0;
            }
        }

        // A member that came first may be a discriminator that only the newer program knows, which must stay first.
        // The written object's own metadata comes before everything.
        if (written.EnumerateObject().Any(member => declared.IsMetadata(member.Name)))
        {
            leading = 0;
        }

        _output.Write("{"u8);
        unknown[..leading].ForEach(WriteUnknown);
        foreach (JsonProperty member in written.EnumerateObject())
        {
            int place = known.PlaceOf(member.Name);
            KnownMembers? below = place < 0 ? null : known.At(place);
            WriteMember(before.GetValueOrDefault(place), member, below);
        }

        unknown[leading..].ForEach(WriteUnknown);
        _output.Write("}"u8);
    }

    /// <summary>Each write numbers its objects anew, so an old $id or $ref would point at another object.</summary>
    private static bool IsLinked(JsonProperty member, KnownMembers known) =>
        known.HasReferences
        && JsonMarshal.GetRawUtf8Value(member.Value) is var json
        && (json.IndexOf("\"$id\""u8) >= 0 || json.IndexOf("\"$ref\""u8) >= 0);

    private void WriteEntries(JsonElement stored, JsonElement written, KnownMembers? values)
    {
        var before = new Dictionary<string, JsonElement>(StringComparer.Ordinal);
        foreach (JsonProperty entry in stored.EnumerateObject())
        {
            before[entry.Name] = entry.Value;
        }

        _output.Write("{"u8);
        foreach (JsonProperty entry in written.EnumerateObject())
        {
            WriteMember(before.GetValueOrDefault(entry.Name), entry, values);
        }

        _output.Write("}"u8);
    }

    private void WriteElements(JsonElement[] stored, JsonElement[] written, KnownMembers elements)
    {
        JsonElement[] earlier = new ElementMatching(stored, written, elements).Match();
        _output.Write("["u8);
        for (int index = 0; index < written.Length; index++)
        {
            _output.Write(index == 0 ? [] : ","u8);
            try
            {
                Write(earlier[index], written[index], elements);
            }
            catch (UnplacedMemberException refusal)
            {
                refusal.Prepend($"[{index}]");
                throw;
            }
        }

        _output.Write("]"u8);
    }

    private void WriteMember(JsonElement stored, JsonProperty written, KnownMembers? known)
    {
        WriteName(written);
        try
        {
            Write(stored, written.Value, ElementMatching.HaveOtherIds(stored, written.Value, known) ? null : known);
        }
        catch (UnplacedMemberException refusal)
        {
            refusal.Prepend($".{written.Name}");
            throw;
        }
    }

    private void WriteUnknown(JsonProperty member)
    {
        _hasAdded = true;
        WriteName(member);
        _output.Write(JsonMarshal.GetRawUtf8Value(member.Value));
    }

    private void WriteName(JsonProperty member)
    {
        _output.Write(_output.WrittenSpan[^1] == '{' ? "\""u8 : ",\""u8);
        _output.Write(JsonMarshal.GetRawUtf8PropertyName(member));
        _output.Write("\":"u8);
    }
}
