using System.Xml.Linq;
using Keelson.Extensions;
using Keelson.Store;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>Keys of data protection outlive the program.</summary>
public sealed class DataProtectionTests : StoreFixture
{
    [Test]
    public async Task Protect_ByAnEarlierProgram_IsUnprotectedByTheNext()
    {
        string secret;
        await using (ServiceProvider earlier = Start())
        {
            secret = earlier.GetDataProtector("cookies").Protect("ahoy");
        }

        await using ServiceProvider next = Start();
        Assert.That(next.GetDataProtector("cookies").Unprotect(secret), Is.EqualTo("ahoy"));
        Assert.That(Store.Range(KeyRange.Prefix("data-protection/key-")).Count, Is.EqualTo(1));
    }

    [Test]
    public async Task Keys_Deleted_AreGoneFromTheStore()
    {
        await using ServiceProvider program = Start();
        var keys = (XmlKeyManager)program.GetRequiredService<IKeyManager>();
        IKey old = keys.CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        IKey young = keys.CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90));
        Assert.That(keys.DeleteKeys(key => key.KeyId == old.KeyId), Is.True);
        Assert.That(keys.GetAllKeys().Select(static key => key.KeyId), Is.EqualTo(new[] { young.KeyId }));
    }

    [Test]
    public async Task Keys_OfOthers_AreNeitherReplacedNorDeleted()
    {
        await using ServiceProvider program = Start();
        var keys = (IDeletableXmlRepository)program.GetRequiredService<IOptions<KeyManagementOptions>>().Value
            .XmlRepository!;
        await Store.PutAsync("data-protection/other/key", "<nested />");
        await Store.PutAsync("data-protection/key", "<earlier />");
        keys.StoreElement(new XElement("later"), "key");
        Assert.That(keys.GetAllElements(), Has.Count.EqualTo(3));

        bool isDeleted = keys.DeleteElements(all =>
        {
            all.ToList().ForEach(static each => each.DeletionOrder = each.Element.Name == "earlier" ? 2 : 1);
            Store.Put("data-protection/key", "<replaced />");
        });
        Assert.That(isDeleted, Is.False);
        Assert.That(keys.GetAllElements().Select(static each => $"{each.Name}"), Is.EqualTo(["replaced", "nested"]));
    }

    private ServiceProvider Start()
    {
        var services = new ServiceCollection();
        services.AddSingleton<IKeelsonStore>(Store).AddDataProtection().PersistKeysToKeelsonStore();
        return services.BuildServiceProvider();
    }
}
