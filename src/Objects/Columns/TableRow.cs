using System.Collections;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Columns;

/// <summary>Writes the cells of one table row.</summary>
/// <param name="json">Inside the array of cells.</param>
/// <param name="now">The time at which ages are computed.</param>
internal readonly struct TableRow(JsonWriter json, DateTimeOffset now)
{
    public DateTimeOffset Now => now;

    public FeatureSet Features { get; init; } = FeatureSet.Oldest;

    public void Add(string? text)
    {
        json.Separate();
        json.Text(text);
    }

    public void Add(long? number)
    {
        json.Separate();
        json.Number(number ?? 0);
    }

    public void Add(long? number, string absent)
    {
        if (number is null)
        {
            Add(absent);
            return;
        }

        Add(number);
    }

    public void Add(bool? value)
    {
        json.Separate();
        json.Bool(value ?? false);
    }

    public void Add(DocumentScalar value)
    {
        json.Separate();
        value.WriteTo(json);
    }

    /// <summary>The age of a time.</summary>
    public void Add(DateTimeOffset? time, string absent = CellText.Unknown) =>
        Add(time is null ? absent : HumanDuration.Since(time, now));

    /// <summary>The number of items.</summary>
    public void Add(ICollection? items) => Add(items?.Count ?? 0);
}
