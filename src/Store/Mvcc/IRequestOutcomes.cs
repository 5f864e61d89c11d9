using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.Mvcc;

/// <summary>Receives the outcomes of a batch's requests on the member that proposed it; null during replay.</summary>
internal interface IRequestOutcomes
{
    /// <summary>
    /// The buffer for the response to the request at <paramref name="index"/> of the batch; null if no response is
    /// needed.
    /// </summary>
    ProtoBuffer? ResponseOf(int index);

    /// <summary>Reports the outcome of a request. The client may learn it once the batch is published.</summary>
    /// <param name="index">The request's index in the batch.</param>
    /// <param name="error">Why it was refused, or None.</param>
    /// <param name="revision">The revision after it.</param>
    /// <param name="late">
    /// The reads that must complete before the client gets the response; null if there are none.
    /// </param>
    void Decided(int index, StoreError error, Revision revision, LateResponse? late);
}
