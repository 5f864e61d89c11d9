using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;
using Keelson.Rpc.Server;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Writes the objects of one list or watch. One that cannot be decoded is reported and left out, so that it does not
/// block its kind. One that cannot be decrypted never gets here: its key may come back, so the request fails.
/// </summary>
internal sealed class ObjectEncoder(ApiCall call, PooledBuffer output)
{
    private const int ReportsMax = 10;

    private int _reports;

    /// <summary>False if nothing was written.</summary>
    /// <param name="key">The object's key in the store.</param>
    /// <param name="eventType">Null for an item of a list.</param>
    public bool TryWrite(ReadOnlyMemory<byte> key, in StoredObject value, string? eventType = null)
    {
        int length = output.Length;
        try
        {
            if (eventType is null)
            {
                call.Serializer.WriteItem(output, value);
            }
            else
            {
                call.Serializer.WriteEvent(output, eventType, value);
            }

            return true;
        }
        catch (Exception exception) when (exception is ObjectFormatException or JsonException)
        {
            output.Truncate(length);
            string name = Encoding.UTF8.GetString(key.Span);
            Report(name, exception);
            if (eventType == "DELETED")
            {
                // The event of a deletion carries the object once more.
                call.Logger.Recovered(nameof(ApiLogMessages.ObjectLeftOut), name);
            }

            return false;
        }
    }

    private void Report(string key, Exception exception)
    {
        if (_reports == ReportsMax)
        {
            return;
        }

        _reports++;
        call.Logger.ObjectLeftOut(key, exception.Message);
        if (!call.Http.Response.HasStarted)
        {
            Warnings.Add(call.Http, $"{key} cannot be decoded and is left out: get it to see why, or delete it");
        }
    }
}
