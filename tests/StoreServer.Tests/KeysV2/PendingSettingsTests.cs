using System.Text;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Tests.KeysV2;

internal sealed class PendingSettingsTests
{
    /// <summary>Changes over changes must look like one dictionary.</summary>
    [Test]
    public void List_OverRandomChanges_IsThatOfAPlainDictionary()
    {
        var random = new Random(7);
        var model = new SortedDictionary<string, string>(StringComparer.Ordinal);
        ISettings settings = new MemoryTree();
        for (int layer = 0; layer < 5; layer++)
        {
            var changes = new PendingSettings(settings);
            for (int change = 0; change < 40; change++)
            {
                string name = $"k{random.Next(50):D2}";
                bool removes = random.Next(2) == 0;
                changes.Set(Encoding.ASCII.GetBytes(name), removes ? null : Encoding.ASCII.GetBytes($"{layer}"));
                model.Remove(name);
                if (!removes)
                {
                    model.Add(name, $"{layer}");
                }
            }

            settings = changes;
            Assert.That(
                settings.List("k"u8.ToArray()).Select(found => (Text(found.Key), Text(found.Value))),
                Is.EqualTo(model.Select(static pair => (pair.Key, pair.Value))));
            Assert.That(
                Enumerable.Range(0, 50).Count(key => settings.Find(Encoding.ASCII.GetBytes($"k{key:D2}")) is not null),
                Is.EqualTo(model.Count));
        }
    }

    private static string Text(byte[] bytes) => Encoding.ASCII.GetString(bytes);
}
