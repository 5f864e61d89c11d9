namespace Keelson.Embedding.Tests.Queries;

/// <summary>A value with something for each kind of index.</summary>
/// <param name="Number">Unique where it is not null.</param>
public sealed record SampleOrder(string Customer, int Day, int? Number = null, string Tags = "")
{
    public string[] ListTags() => Tags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
