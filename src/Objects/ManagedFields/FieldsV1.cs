using System.Text;
using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// A set of fields in the format of managedFields: an object with a key for each step, where "." or an empty object
/// marks a path of the set (structured-merge-diff, fieldpath/serialize.go).
/// </summary>
internal static class FieldsV1
{
    private const int SearchedStepsMax = 4;
    private const int SearchedDepthMax = 3;
    private const int SearchedBytesMax = 64;

    /// <exception cref="ObjectFormatException">The text is no set of fields.</exception>
    public static FieldSet Read(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json, JsonObjectReader.Options);
            reader.Read();
            FieldSet set = Read(ref reader);
            reader.Read();
            return set.WithMember(false);
        }
        catch (JsonException exception)
        {
            throw new ObjectFormatException(exception.Message);
        }
        catch (InvalidOperationException)
        {
            throw ObjectFormatException.OfInvalidText();
        }
    }

    public static RawJson Write(FieldSet set)
    {
        var output = new PooledBuffer();
        Write(new JsonWriter(output), set.WithMember(false));
        var written = new RawJson(output.Written.ToArray());
        output.Release();
        return written;
    }

    /// <summary>
    /// False if the text certainly has none of the paths, because a name of each is missing from it. Most writes
    /// concern one manager, and this avoids parsing the fields of the others.
    /// </summary>
    public static bool MayHaveAny(RawJson text, FieldSet paths) => MayHaveAny(text.Utf8.Span, paths, depth: 0);

    private static bool MayHaveAny(ReadOnlySpan<byte> text, FieldSet paths, int depth)
    {
        if (paths.IsMember || depth == SearchedDepthMax || paths.Children.Length > SearchedStepsMax)
        {
            return true;
        }

        Span<byte> name = stackalloc byte[SearchedBytesMax];
        foreach ((string step, FieldSet below) in paths.Children)
        {
            // Only a plain name has a single spelling, which can be searched for.
            bool isPlain = step[0] == 'f' && step.Length <= name.Length
                && !step.AsSpan().ContainsAnyExceptInRange('#', '~') && !step.Contains('\\', StringComparison.Ordinal);
            int at = isPlain ? text.IndexOf(name[..Encoding.ASCII.GetBytes(step, name)]) : 0;
            if (at >= 0 && MayHaveAny(text[at..], below, depth + 1))
            {
                return true;
            }
        }

        return false;
    }

    private static FieldSet Read(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            return reader.TokenType == JsonTokenType.Null
                ? FieldSet.Leaf
                : throw new ObjectFormatException("expected an object of fields");
        }

        (bool isMember, bool isSorted) = (false, true);
        List<(string Step, FieldSet Set)>? children = null;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            bool isSelf = reader.ValueTextEquals("."u8);
            string? step = isSelf ? null : PathSteps.Read(StringCache.Of(reader));
            isMember |= isSelf;
            reader.Read();
            if (step is null)
            {
                reader.Skip();
                continue;
            }

            isSorted &= children is null || string.CompareOrdinal(children[^1].Step, step) < 0;
            (children ??= []).Add((step, Read(ref reader)));
        }

        return FieldSet.Of(isMember || children is null, isSorted ? children : Sort(children!));
    }

    private static List<(string Step, FieldSet Set)> Sort(List<(string Step, FieldSet Set)> children) =>
    [
        .. children.GroupBy(static child => child.Step, static child => child.Set)
            .Select(static same => (same.Key, FieldSet.Union([.. same])))
            .OrderBy(static child => child.Key, StringComparer.Ordinal),
    ];

    private static void Write(JsonWriter json, FieldSet set)
    {
        json.BeginObject();
        if (set.IsMember && set.Children.Length > 0)
        {
            json.Property("\".\":{}"u8);
        }

        foreach ((string step, FieldSet below) in set.Children)
        {
            json.Property(step);
            Write(json, below);
        }

        json.EndObject();
    }
}
