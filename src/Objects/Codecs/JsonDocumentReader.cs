using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.Objects.Codecs;

/// <summary>Reads a whole JSON document. Every error in it is an <see cref="ObjectFormatException"/>.</summary>
internal static class JsonDocumentReader
{
    private enum Source
    {
        Foreign,
        Stored,
        Own,
        OwnForTable,
    }

    /// <summary>Reads a document from a client.</summary>
    public static T Read<T>(
        ReadOnlySpan<byte> json, JsonValueReader<T> readValue, ICollection<FieldProblem>? problems) =>
        Read(json, readValue, JsonObjectReader.Options, problems, Source.Foreign);

    /// <summary>Reads a document that was accepted under another schema.</summary>
    public static T ReadStored<T>(ReadOnlySpan<byte> json, JsonValueReader<T> readValue) =>
        Read(json, readValue, JsonObjectReader.Options, null, Source.Stored);

    /// <summary>Reads a document that this program wrote.</summary>
    public static T ReadOwn<T>(ReadOnlySpan<byte> json, JsonValueReader<T> readValue, bool skipsDetails) =>
        Read(json, readValue, JsonObjectReader.Options, null, skipsDetails ? Source.OwnForTable : Source.Own);

    /// <summary>Reads a document that wraps objects: a list or a watch event.</summary>
    public static T ReadOuter<T>(ReadOnlySpan<byte> json, JsonValueReader<T> readValue) =>
        Read(json, readValue, JsonObjectReader.OuterOptions, null, Source.Foreign);

    private static T Read<T>(
        ReadOnlySpan<byte> json,
        JsonValueReader<T> readValue,
        JsonReaderOptions options,
        ICollection<FieldProblem>? problems,
        Source source)
    {
        try
        {
            var reader = new JsonObjectReader(json, problems, options)
            {
                IsOwn = source is Source.Own or Source.OwnForTable,
                IsStored = source == Source.Stored,
                SkipsDetails = source == Source.OwnForTable,
            };
            T value = readValue(ref reader);
            reader.End();
            return value;
        }
        catch (ObjectFormatException exception) when (exception.Offset >= 0)
        {
            throw new ObjectFormatException(
                $"{FieldProblems.PathOf(json, exception.Offset)}: {exception.Message}", exception.Offset);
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
}
