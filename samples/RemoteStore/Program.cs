// A store that servers hold. Start `keelson store` or etcd, and name its addresses:
//   dotnet run -- http://127.0.0.1:2379
using Keelson.Remote;
using Keelson.Store;

if (args.Length == 0)
{
    await Console.Error.WriteLineAsync("expected the address of a server, such as http://127.0.0.1:2379");
    return 2;
}

await using var store = new RemoteStore(new RemoteStoreOptions { Endpoints = [.. args.Select(each => new Uri(each))] });
StoreCollection<int> voyages = store.GetCollection<int>("voyages/");
await using StoreLock helm = await store.AcquireLockAsync("locks/hms-beagle");
await voyages.ChangeAsync("hms-beagle", count => count + 1);
Console.WriteLine($"voyage {await voyages.GetAsync("hms-beagle")}");
return 0;
