using Keelson.Objects.Rules;
using Keelson.Validation.Devices;

namespace Keelson.Cel.Tests.Rules;

/// <summary>Goal: selectors of devices are refused when they are written, as in Kubernetes.</summary>
public sealed class DeviceSelectorTests
{
    [TestCase("cel.bind(gpu, device.attributes['a.b'], gpu.model.matches('^x') && gpu.isNew)", null)]
    [TestCase("device.capacity['a.b'].memory.isGreaterThan(quantity('1Gi'))", null)]
    [TestCase("device.attributes['a.b'].isNew", null)]
    [TestCase("device.name == 'a'", "compilation failed: ERROR: <input>:1:7: undefined field 'name'")]
    [TestCase("device.driver", "must evaluate to bool or the unknown type, not string")]
    [TestCase(
        "device.capacity.all(a, device.capacity.all(b, device.capacity.all(c, device.capacity.all(d, a == d))))",
        "too complex, exceeds cost limit")]
    public void Selector_WhenWritten_IsCompiled(string expression, string? expected)
    {
        var errors = new FieldFaults();
        DeviceSelectors.Check(expression, FieldPath.Of("expression"), errors);
        Assert.That(errors.All.SingleOrDefault()?.Message, expected is null ? Is.Null : Does.Contain(expected));
    }
}
