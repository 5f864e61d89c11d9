// Settings that reload while the program runs: the keys below config/ in its store.
using Keelson.Extensions;
using Keelson.Store;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

await using var store = KeyValueStore.Open(args.Length > 0 ? args[0] : "./my-store");
await store.PutAsync("config/Greeting/Text", "ahoy");

var settings = new ConfigurationBuilder().AddKeelsonSettings(store).Build();
Console.WriteLine($"It begins with {settings["Greeting:Text"]}");

var changed = new TaskCompletionSource();
using (ChangeToken.OnChange(settings.GetReloadToken, changed.SetResult))
{
    await store.PutAsync("config/Greeting/Text", "good day");
    await changed.Task;
}

Console.WriteLine($"It continues with {settings["Greeting:Text"]}");
