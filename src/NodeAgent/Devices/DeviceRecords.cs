using System.Collections.Concurrent;
using System.Text.Json;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Devices;

/// <summary>The records of all pods. Each is in its pod's folder, so that the next agent knows what is taken.</summary>
internal sealed class DeviceRecords(string data)
{
    private readonly ConcurrentDictionary<string, DeviceRecord> _byPod = new(StringComparer.Ordinal);

    public DeviceRecord this[string uid] => _byPod.GetValueOrDefault(uid, DeviceRecord.Empty);

    public bool Has(string uid) => _byPod.ContainsKey(uid);

    public IEnumerable<DeviceRecord> OthersThan(string uid) =>
        _byPod.Where(entry => entry.Key != uid).Select(static entry => entry.Value);

    /// <param name="failed">Told of a file that cannot be read, and why.</param>
    public void Load(Action<string, string> failed)
    {
        foreach (PodFolder folder in PodFolder.All(data).Where(static folder => File.Exists(folder.Devices)))
        {
            try
            {
                _byPod[folder.Uid] = JsonSerializer.Deserialize(
                    File.ReadAllBytes(folder.Devices), DeviceJson.Default.DeviceRecord) ?? DeviceRecord.Empty;
            }
            catch (JsonException exception)
            {
                failed(folder.Devices, exception.Message);
            }
        }
    }

    /// <summary>Only the pod's worker changes its record.</summary>
    public void Put(string uid, DeviceRecord record)
    {
        var folder = new PodFolder(data, uid);
        if (record.Assignments.Count + record.Claims.Count > 0)
        {
            folder.Create();
            PrivateFiles.Write(folder.Devices, JsonSerializer.Serialize(record, DeviceJson.Default.DeviceRecord));
            _byPod[uid] = record;
            return;
        }

        if (File.Exists(folder.Devices))
        {
            File.Delete(folder.Devices);
        }

        _byPod.TryRemove(uid, out _);
    }
}
