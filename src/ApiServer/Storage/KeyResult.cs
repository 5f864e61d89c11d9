using Keelson.Etcd;

namespace Keelson.ApiServer.Storage;

/// <param name="Stored">Null if the key does not exist.</param>
internal sealed record KeyResult(StoredValue? Stored);
