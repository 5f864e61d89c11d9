using Keelson.Rpc.Server;

namespace Keelson.StoreServer.Serving;

/// <summary>The parts that handle client calls.</summary>
/// <param name="Router">Finds the handler of a call.</param>
/// <param name="Observer">Counts and logs calls.</param>
/// <param name="Gate">May reject calls.</param>
/// <param name="Unsent">The memory budget for unsent responses.</param>
internal sealed record ClientCalls(Router Router, IRpcObserver Observer, ICallGate Gate, AdmissionGate Unsent);
