using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Simulation.Checking;
using Keelson.Simulation.Model;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using OperationResult = Keelson.Simulation.Model.OperationResult;

namespace Keelson.Simulation.OneNode;

/// <summary>Converts the model's operations to requests of the engine, and its responses back.</summary>
internal static class EngineCalls
{
    /// <summary>Adds the call's number to the request, in a field that the store ignores.</summary>
    public static byte[] Encode(StoreEngine engine, Call call)
    {
        ReadOnlyMemory<byte> request = Model.RequestEncoder.Encode(call.Request);
        if (call.Request is Model.Operation.Txn)
        {
            request = engine.Readers.CompareEarly(request);
        }

        var number = new MessageBytes();
        number.Int64(LogRecorder.CallField, call.Number);
        return [.. request.Span, .. number.ToArray()];
    }

    public static RequestKind KindOf(Model.Operation operation) => operation switch
    {
        Model.Operation.Put => RequestKind.Put,
        Model.Operation.DeleteRange => RequestKind.DeleteRange,
        Model.Operation.Txn => RequestKind.Txn,
        Model.Operation.Compact => RequestKind.Compact,
        Model.Operation.LeaseGrant => RequestKind.LeaseGrant,
        Model.Operation.LeaseRevoke => RequestKind.LeaseRevoke,
        Model.Operation.LeaseKeepAlive => RequestKind.LeaseKeepAlive,
        Model.Operation.Alarm => RequestKind.Alarm,
        _ => throw new System.Diagnostics.UnreachableException($"{operation} is no proposal"),
    };

    /// <summary>Answered from the published state without the log.</summary>
    public static bool IsRead(Model.Operation operation) => operation is Model.Operation.Range
        || (operation is Model.Operation.Txn
            && RequestValidator.IsReadOnly(new TxnRequest(Model.RequestEncoder.Encode(operation))));

    public static OperationResult Read(StoreEngine engine, Model.Operation operation)
    {
        var response = new ProtoBuffer();
        byte[] request = Model.RequestEncoder.Encode(operation);
        StoreError error = operation is Model.Operation.Range
            ? engine.Range(RangeRequest.Parse(request), response, out Revision current)
            : engine.Readers.Txn(new TxnRequest(request), response, out current, out _);
        return ResultOf(operation, error, response, current);
    }

    public static OperationResult ResultOf(
        Model.Operation operation, StoreError error, ProtoBuffer response, Revision revision) =>
        error == StoreError.None
            ? Model.ResponseDecoder.Decode(operation, response.Written) with { Revision = revision.Value }
            : OperationResult.Failed(Enum.Parse<EtcdError>(error.ToString()));
}
