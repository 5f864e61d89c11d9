namespace Keelson.Bench.Embedded.Documents;

/// <summary>The further writes that <see cref="OrderPhases"/> measures.</summary>
internal interface IChangingOrderStore : IOrderStore
{
    /// <summary>Adds orders to existing indexes. They may share a sync.</summary>
    Task InsertAsync(BenchOrder[] orders);

    /// <summary>Replaces one durably. Its number and its customer stay the same.</summary>
    Task UpdateAsync(BenchOrder order);

    /// <summary>Builds a third index, by time, from the stored orders.</summary>
    Task BuildIndexAsync();
}
