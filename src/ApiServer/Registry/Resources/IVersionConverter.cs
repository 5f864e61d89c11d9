using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>Converts custom objects between versions that differ in more than their name.</summary>
internal interface IVersionConverter
{
    /// <returns>The objects in the target's version, pruned, and in the same order.</returns>
    ValueTask<ApiResult<CustomObject[]>> ConvertAsync(
        IReadOnlyList<CustomObject> values, KindDescription target, CancellationToken cancellation);
}
